# A query reaches every member once.
# Source: serf serf.go handleQuery.
serf n1 n2 n3 seed=7
query n1 load
run 4s
----
0.000  n1  query load @1
0.002  n3  query load @1
0.201  n2  query load @1
