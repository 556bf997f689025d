class Node:
    def __init__(self, data, next=None):
        self.data = data
        self.next = next

class LinkedList:
    def __init__(self, *items):
        self.head = None
        for x in reversed(items):
            self.head = Node(x, self.head)

    def reverse(self):
        prev, cur = None, self.head
        while cur != None:
            cur.next, prev, cur = prev, cur, cur.next
        self.head = prev

    def __iter__(self):
        cur = self.head
        while cur:
            yield cur.data
            cur = cur.next

lst = LinkedList(3, 1, 4, 1, 5)
lst.reverse()
print(" -> ".join(map(str, lst)), 4 in lst, sum(lst))
