# Whom memberlist gives up without a leave intent before has failed, not left.
# Source: serf serf.go handleNodeLeave (StatusAlive).
serf n1 n2 n3 n4 seed=7
kill n3
run until="n1 sees n3 failed"
run 2s
look n1
look n2
----
5.000  n2  n3 failed
5.000  n4  n3 failed
5.000  n1  n3 failed
n1 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 alive @1
n2 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 alive @1

# Whoever had said that it leaves and then falls silent has left. Source: serf serf.go handleNodeLeave (StatusLeaving).
kill n4
hear n1 leave n4 time=9
look n1
run until="n1 sees n4 left"
look n1
----
n1 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 leaving @9
19.381  n2  n4 left
19.382  n1  n4 left
n1 sees: n1 alive @0, n2 alive @1, n3 failed @1, n4 left @9
