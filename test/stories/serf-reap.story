# The failed are forgotten after reconnect_timeout, those who left after tombstone_timeout; looked for every 15 seconds.
# Source: serf serf.go handleReap, reap.
serf n1 n2 n3 n4 seed=7 reconnectTimeoutMs=60000 tombstoneTimeoutMs=120000
show members n1
kill n3
leave n4
run until="n1 sees n3 failed"
run 40s
look n1
run 40s
look n1
run 60s
look n1
----
0.201  n1  n4 left
12.381  n1  n3 failed
n1 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 left @2
78.000  n1  n3 is forgotten
n1 sees: n1 alive @0, n2 alive @1, n4 left @2
123.000  n1  n4 is forgotten
n1 sees: n1 alive @0, n2 alive @1
