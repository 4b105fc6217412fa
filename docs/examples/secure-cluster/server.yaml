topic.defaults.retention.ms: 30d
