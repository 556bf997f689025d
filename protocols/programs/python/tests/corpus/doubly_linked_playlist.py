class Song:
    count = 0

    def __init__(self, title):
        self.title = title
        self.prev = self.next = self
        Song.count += 1

    def addBefore(self, song):
        song.prev, song.next = self.prev, self
        self.prev.next = song
        self.prev = song

    def unlink(self):
        self.prev.next = self.next
        self.next.prev = self.prev
        Song.count -= 1
        return self.next

cur = Song("intro")
for title in ["blue sky", "night bus", "echo", "outro"]:
    cur.addBefore(Song(title))
while Song.count:
    cur = cur.next.next
    print("Playing", cur.title.capitalize())
    cur = cur.unlink()
