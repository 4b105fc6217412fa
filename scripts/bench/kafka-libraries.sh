# Fetches Apache Kafka's broker, clients and tools once, and sets kafka_libraries to their directory. Sourced after scripts/compat/lib.sh.
# shellcheck shell=bash disable=SC2154

kafka_libraries=$root/target/compat/kafka-tools-4.4.0
maven_libraries "$kafka_libraries" org.apache.kafka:kafka-tools:4.4.0 org.apache.kafka:kafka_2.13:4.4.0 org.slf4j:slf4j-nop:1.7.36
