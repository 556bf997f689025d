import logging
import sys

logging.basicConfig(stream=sys.stdout, level=logging.INFO, format="%(levelname)s %(message)s")
log = logging.getLogger("locks")

class LockService:
    TTL = 5
    expires = token = 0

    def on_acquire(self, now, client):
        if now < self.expires:
            log.warning("%s must wait %d ticks", client, self.expires - now)
            return None
        self.expires = now + self.TTL
        self.token += 1
        log.info("%s gets token %d", client, self.token)
        return self.token

service = LockService()
held = {c: service.on_acquire(t, c) for t, c in [(0, "a"), (2, "b"), (6, "b")]}
for client, token in reversed(held.items()):
    print(client, "writes" if token == service.token else "is fenced off")
