converge:
  node:
    name: likes-1
    data-dir: data/likes-1
  http.port: 8571
  remote.port: 25571

server:
  address: 127.0.0.1
  port: 8570
management:
  endpoints.web.exposure.include: health, metrics
  endpoint.health.show-details: always
