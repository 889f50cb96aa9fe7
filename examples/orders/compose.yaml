# A development node:  docker compose up --build dev
# Three nodes:         docker compose --profile cluster up --build
#
# All need a password, and the three nodes a secret and a token; see README.md. Ports are published only
# on the host's loopback address, because neither the shop nor the admin page is encrypted.

# In a copy that is its own module, replace these lines with "x-build: &build ."
x-build: &build
  context: ../..
  dockerfile: examples/orders/Dockerfile
  args: [PACKAGE=./examples/orders]

services:
  dev:
    profiles: [dev]
    build: *build
    environment:
      - ORDERS_PASSWORD=${ORDERS_PASSWORD:-}
      - PANDO_DEVELOPMENT=1
      - PANDO_DIR=/data
      - PANDO_HTTP=:8080
      - PANDO_ADMIN=:7080
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:7080:7080"]
    volumes: ["dev:/data"]

  node1: &node
    profiles: [cluster]
    build: *build
    environment:
      - ORDERS_PASSWORD=${ORDERS_PASSWORD:-}
      - PANDO_SEEDS=node1:7101,node2:7101,node3:7101
      - PANDO_SECRET=${PANDO_SECRET:-}
      - PANDO_TOKEN=${PANDO_TOKEN:-}
      - PANDO_DIR=/data
      - PANDO_HTTP=:8080
      - PANDO_ADMIN=:7080
      - PANDO_ADMIN_PLAINTEXT=1
      - PANDO_EXISTING=${PANDO_EXISTING:-0} # set it in .env after the first start
    # This does not start the nodes after a reboot. "unless-stopped" does, but also undoes pandoctl shutdown.
    restart: on-failure
    stop_grace_period: 90s # a graceful stop may take a minute
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:7081:7080"]
    volumes: ["node1:/data"]

  node2:
    <<: *node
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:7082:7080"]
    volumes: ["node2:/data"]

  node3:
    <<: *node
    ports: ["127.0.0.1:8083:8080", "127.0.0.1:7083:7080"]
    volumes: ["node3:/data"]

volumes:
  dev:
  node1:
  node2:
  node3:
