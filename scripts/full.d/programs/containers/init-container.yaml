# A broker and an init container that creates its topic. Both run as a random user of group 0, as on OpenShift.
services:
  kafka:
    image: ${MILLRACE_IMAGE}
    user: "1000650000:0"
    environment:
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:19092
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
    volumes: ["data:/var/lib/millrace"]
    healthcheck:
      test: kafka-topics --bootstrap-server kafka:19092 --list
  init:
    image: ${MILLRACE_IMAGE}
    user: "1000650000:0"
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        cub kafka-ready -b kafka:19092 1 60
        kafka-topics --bootstrap-server kafka:19092 --create --if-not-exists --topic orders --partitions 3 --replication-factor 1
        kafka-topics --bootstrap-server kafka:19092 --list
        /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:19092 --describe --topic orders
volumes:
  data:
