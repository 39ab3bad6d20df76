FROM golang:1.26-alpine AS build
WORKDIR /src
COPY . .
RUN go build -o /bank .

FROM alpine
COPY --from=build /bank /bank
CMD ["/bank"]
