# Three Cassandra nodes to learn with: see guides/real-cluster.md. They have no passwords, and publish no ports.
name: shop

x-node: &node
  image: cassandra:5.0
  environment:
    # A seed can start while all other nodes are down.
    CASSANDRA_SEEDS: 172.28.7.11,172.28.7.12,172.28.7.13
    MAX_HEAP_SIZE: 512M
    HEAP_NEWSIZE: 128M
  # After this time, Docker kills the node, and the others get no announcement.
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, cqlsh, -e, DESCRIBE CLUSTER]
    interval: 10s
    start_period: 5m

# The nodes join one at a time, or they could pick the same tokens. Without fixed addresses, two stopped nodes could
# come back with each other's.
services:
  n1:
    <<: *node
    container_name: n1
    networks: { ring: { ipv4_address: 172.28.7.11 } }
  n2:
    <<: *node
    container_name: n2
    networks: { ring: { ipv4_address: 172.28.7.12 } }
    depends_on: { n1: { condition: service_healthy } }
  n3:
    <<: *node
    container_name: n3
    networks: { ring: { ipv4_address: 172.28.7.13 } }
    depends_on: { n2: { condition: service_healthy } }

networks:
  ring:
    ipam:
      config:
        - subnet: 172.28.7.0/24
