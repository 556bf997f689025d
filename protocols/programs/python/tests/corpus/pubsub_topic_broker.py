import re
from typing import Callable

class Broker:
    def __init__(self):
        self.subs, self.retained = [], {}

    def on_subscribe(self, pattern: str, callback: Callable[[str, float], None]):
        regex = re.sub(r"[+#]", lambda m: "[^/]+" if m[0] == "+" else ".*", pattern)
        self.subs.append((regex, callback))
        for topic, value in self.retained.items():
            if re.fullmatch(regex, topic):
                callback(topic, value)

    def on_publish(self, topic: str, value: float):
        self.retained[topic] = value
        for regex, callback in self.subs:
            if re.fullmatch(regex, topic):
                callback(topic, value)

broker = Broker()
broker.on_publish("lab/temp", 21.5)
broker.on_subscribe("+/temp", print)
broker.on_subscribe("lab/#", lambda t, v: print("panel:", t.rpartition("/")[2], v))
for update in [("hall/temp", 18), ("lab/door/open", 1)]:
    broker.on_publish(*update)
