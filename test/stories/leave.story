# A member that leaves says so, waits until that is spread, and stays left: its own echo does not bring it back.
# Source: memberlist memberlist.go Leave; state.go aliveNode.
nodes n1 n2 n3 n4 seed=8
show events
leave n4
run 2s
look n1
----
0.000  n4  n4 left
0.002  n1  n4 left
0.002  n3  n4 left
0.200  n4  leave spread
0.201  n2  n4 left
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 left 1

hear n4 alive n4 incarnation=9
look n4
----
2.000  n4  takes no notice of alive n4: we have left
n4 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 left 1
