package fix

func none(m map[string]int, c chan string) {
	for k := range m { // want `it sends on c`
		c <- k
	}
}
