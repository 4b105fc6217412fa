# A file as for confluentinc/cp-kafka, which derives its listeners from the advertised ones. ZooKeeper's own service is left out.
services:
  kafka:
    image: ${MILLRACE_IMAGE}
    ports: ["127.0.0.1:29092:29092"]
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:19092,PLAINTEXT_HOST://localhost:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_AUTHORIZER_CLASS_NAME: kafka.security.authorizer.AclAuthorizer
      KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: "true"
      KAFKA_JMX_PORT: 9101
      KAFKA_HEAP_OPTS: -Xms128m -Xmx256m
    volumes: ["data:/var/lib/kafka/data"]
    healthcheck:
      test: nc -z -w 2 localhost 19092 && cub kafka-ready -b kafka:19092 1 10 && kafka-topics --bootstrap-server kafka:19092 --list
volumes:
  data:
