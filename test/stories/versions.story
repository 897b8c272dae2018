# An alive whose protocol versions are no range is not looked at. Source: memberlist state.go aliveNode, verifyProtocol.
nodes n1 n2 n3 seed=4
show events n1
hear n1 alive n9 incarnation=1 versions=0,5,2,0,0,0
hear n1 alive n9 incarnation=1 versions=1,0,2,0,0,0
hear n1 alive n9 incarnation=1 versions=5,1,2,0,0,0
look n1
----
0.000  n1  takes no notice of alive n9: protocol versions 0 to 5 are no range
0.000  n1  takes no notice of alive n9: protocol versions 1 to 0 are no range
0.000  n1  takes no notice of alive n9: protocol versions 5 to 1 are no range
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1

# The range is all that is asked here; whether a join is possible with it is asked when two tables meet.
hear n1 alive n9 incarnation=1 versions=1,5,2,0,0,0
look n1
----
0.000  n1  n9 joined, incarnation 1
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n9 alive 1
