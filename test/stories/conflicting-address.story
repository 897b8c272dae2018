# Another address claims the name of a living member: the first one stays.
# Source: memberlist state.go aliveNode, NotifyConflict.
nodes n1 n2 n3 seed=2
show events n1
hear n1 alive n2 incarnation=5 ip=10.0.0.99
look n1
----
0.000  n1  n2 is claimed by 10.0.0.99:7946; stays 10.0.0.1
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1

# After n2 left, anybody may take its name.
hear n1 dead n2 incarnation=1 from=n2
hear n1 alive n2 incarnation=1 ip=10.0.0.99
look n1
----
0.000  n1  n2 left
0.000  n1  n2 joined, incarnation 1
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1
