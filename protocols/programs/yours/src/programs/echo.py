# Echo. The node sends each request's text back to the client.
from potholes import *


class Node:
    def request(self, r: dict) -> None:
        reply(r, {"echo": r["echo"]})
