# A new member exchanges states with one and is known to all soon after.
# Source: memberlist memberlist.go Join; SWIM §4.1.
nodes n1 n2 n3 n4 n5 seed=10
show events n3 n6
join n6
run 1s
look n6
look n3
----
0.000  n6  n6 joined, incarnation 1
0.004  n6  n5 joined, incarnation 1
0.004  n6  n2 joined, incarnation 1
0.004  n6  n4 joined, incarnation 1
0.004  n6  n1 joined, incarnation 1
0.004  n6  n3 joined, incarnation 1
0.004  n6  join reached 1
0.201  n3  n6 joined, incarnation 1
n6 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1, n5 alive 1, n6 alive 1
n3 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1, n5 alive 1, n6 alive 1
