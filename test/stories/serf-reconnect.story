# Two halves of a pool take each other for failed, and do not ping the dead: once gossip to the dead has ended, only
# reconnect brings them together again.
# Source: serf serf.go handleReconnect, reconnect.
serf n1 n2 n3 n4 seed=7
show members n1
cut n1 n3 n4
cut n2 n3 n4
run until="n1 sees n4 failed"
run 60s
look n1
look n3
----
12.381  n1  n3 failed
15.381  n1  n4 failed
n1 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 failed @1
n3 sees: n1 failed @0, n2 failed @1, n3 alive @1, n4 alive @1

# Healed, a member tries one of the failed every 30 seconds, and the tables are merged.
heal
run 60s
look n1
look n3
----
78.003  n1  n3 joined
78.003  n1  n4 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @1
n3 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @1
