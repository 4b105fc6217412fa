num.partitions: 3
