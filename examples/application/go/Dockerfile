FROM golang:1.27 AS build
WORKDIR /source
COPY . .
RUN CGO_ENABLED=0 go build -o /orders .

FROM scratch
COPY --from=build /orders /orders
ENTRYPOINT ["/orders"]
