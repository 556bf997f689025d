from dataclasses import dataclass, field

@dataclass
class RequestVote:
    term: int
    candidate: int
    last: tuple

@dataclass
class Server:
    id: int
    last: tuple = field(repr=False)
    term: int = 2
    voted: int | None = None

    def handle(self, msg):
        if msg.term > self.term:
            self.term, self.voted = msg.term, None
        match msg:
            case RequestVote(self.term, who, last=last) if last >= self.last:
                if self.voted in (None, who):
                    self.voted = who
                    return True
        return False

cluster = [Server(0, (1, 5)), Server(1, (2, 3)), Server(2, (2, 4))]
for c in cluster[:2]:
    req = RequestVote(c.term + 1, c.id, c.last)
    print(req, "wins" if [s.handle(req) for s in cluster].count(True) > 1 else "loses")
print(cluster)
