node_name = "east-server-1"
datacenter = "east"
data_dir = "/opt/consul/east"
server = true
bind_addr = "127.71.1.1"
retry_join_wan = ["127.71.2.1"]
