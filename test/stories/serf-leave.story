# Whoever leaves says so twice: a leave intent of Serf's, then memberlist's goodbye. Between the two it is leaving.
# Source: serf serf.go Leave, handleNodeLeaveIntent (StatusAlive), handleNodeLeave (StatusLeaving).
serf n1 n2 n3 seed=7
show members packets n3
leave n3
run 400ms
look n1
----
0.001  n3 → n1  ack 10 + leave n3 @2
0.001  n3 → n2  ack 12 + leave n3 @2
0.200  n3 → n1  leave n3 @2
0.200  n3 → n2  leave n3 @2
0.200  n3  n3 left
0.200  n1 → n3  leave n3 @2
0.200  n2 → n3  leave n3 @2
0.400  n3 → n1  dead n3 1 from n3
0.400  n3 → n2  dead n3 1 from n3
0.400  n1 → n3  leave n3 @2
0.400  n2 → n3  leave n3 @2
n1 sees: n1 alive @0, n2 alive @1, n3 leaving @2

# After the goodbye it is left. It stays a second longer, so that the word gets around.
show members
run 6s
look n1
look n2
----
0.401  n1  n3 left
0.401  n2  n3 left
1.600  n3  has left, and the word got around
n1 sees: n1 alive @0, n2 alive @1, n3 left @2
n2 sees: n1 alive @0, n2 alive @1, n3 left @2
