node_name = "west-server-1"
datacenter = "west"
data_dir = "/opt/consul/west"
server = true
bind_addr = "127.71.2.1"
retry_join_wan = ["127.71.1.1"]
