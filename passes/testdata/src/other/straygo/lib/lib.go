package lib

func loop() {
	for {
	}
}

func Start() { go loop() }

func Run() {}
