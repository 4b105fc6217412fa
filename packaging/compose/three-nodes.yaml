# Three nodes, without log-ins. Kafka's clients use localhost:9092,localhost:9093,localhost:9094 on the host,
# and millrace-1:19092,millrace-2:19092,millrace-3:19092 in other containers. The console is at http://localhost:8080.
x-node: &node
  image: ${MILLRACE_IMAGE:-millrace}
  stop_grace_period: 60s

x-settings: &settings
  MILLRACE_CLUSTER_SEEDS: millrace-1:7800,millrace-2:7800,millrace-3:7800
  # Every container of this network is trusted: it could act as a node.
  MILLRACE_CLUSTER_PRIVATE_NETWORK: "true"
  # Everyone who reaches a port may read and write everything.
  MILLRACE_INSECURE_ALLOW: "true"
  MILLRACE_LISTENERS: CONTAINERS://:19092,HOST://:9092
  MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP: CONTAINERS:PLAINTEXT,HOST:PLAINTEXT
  # All clients on the host come from one address.
  MILLRACE_MAX_CONNECTIONS_PER_IP: 10000

services:
  millrace-1:
    <<: *node
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8080:8080", "127.0.0.1:7070:7070"]
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 1
      MILLRACE_CLUSTER_HOST: millrace-1
      MILLRACE_ADVERTISED_LISTENERS: CONTAINERS://millrace-1:19092,HOST://localhost:9092
    volumes: ["data-1:/var/lib/millrace"]

  millrace-2:
    <<: *node
    ports: ["127.0.0.1:9093:9092", "127.0.0.1:8081:8080", "127.0.0.1:7071:7070"]
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 2
      MILLRACE_CLUSTER_HOST: millrace-2
      MILLRACE_ADVERTISED_LISTENERS: CONTAINERS://millrace-2:19092,HOST://localhost:9093
    volumes: ["data-2:/var/lib/millrace"]

  millrace-3:
    <<: *node
    ports: ["127.0.0.1:9094:9092", "127.0.0.1:8082:8080", "127.0.0.1:7072:7070"]
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 3
      MILLRACE_CLUSTER_HOST: millrace-3
      MILLRACE_ADVERTISED_LISTENERS: CONTAINERS://millrace-3:19092,HOST://localhost:9094
    volumes: ["data-3:/var/lib/millrace"]

volumes:
  data-1:
  data-2:
  data-3:
