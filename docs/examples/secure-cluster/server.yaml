auto.create.topics.enable: false
