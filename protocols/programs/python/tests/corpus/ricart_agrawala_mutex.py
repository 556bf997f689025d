pending = []

class Site:
    def __init__(self, name, stamp):
        self.ticket = (stamp, name)
        self.replies, self.deferred = 0, []

    def on_request(self, sender):
        if self.ticket and self.ticket < sender.ticket:
            self.deferred.append(sender)
        else:
            pending.append((sender.on_reply, self))

    def on_reply(self, sender):
        self.replies += 1
        if self.replies == len(sites) - 1:
            print(self.ticket, "enters;", len(self.deferred), "waiting")
            self.ticket = None
            pending.extend((s.on_reply, self) for s in self.deferred)

sites = [Site("a", 7), Site("b", 3), Site("c", 3)]
pending += [(t.on_request, s) for s in sites for t in sites if s != t]
for handler, sender in pending:
    handler(sender)
print(len(pending), "messages")
