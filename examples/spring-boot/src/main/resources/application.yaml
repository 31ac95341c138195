converge:
  node:
    name: likes-1
    data-dir: data/likes-1
  http.port: 8571
  remote.port: 25571
  # The node listens on loopback, and any program on this machine may read it, as in the console.
  security.without-token: read

server:
  address: 127.0.0.1
  port: 8570
management:
  endpoints.web.exposure.include: health, metrics
  endpoint.health.show-details: always
