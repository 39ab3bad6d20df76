package service

// A FixedResponse is what another host, such as a payment API, returns to the service.
type FixedResponse struct {
	Method string // "" for any
	URL    string // absolute; its path matches itself and all below it, and its query is ignored

	Status      int
	ContentType string
	Body        []byte
}
