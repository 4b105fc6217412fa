"""The network tools of network.sh.

delay MS      joins the tap devices `near` and `far`, with this round trip between them
send HOST     serves one TCP connection with zeros, until the other end closes it
receive HOST  prints the bytes a second of that connection
"""
import fcntl
import os
import selectors
import socket
import struct
import sys
import time
from collections import deque

PORT = 5201
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000


def open_tap(name):
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name, IFF_TAP | IFF_NO_PI))
    return tap


def delay(round_trip_ms):
    one_way = float(round_trip_ms) / 2000
    near, far = open_tap(b"near"), open_tap(b"far")
    taps = selectors.SelectSelector()  # The others round their timeouts up to milliseconds.
    taps.register(near, selectors.EVENT_READ, far)
    taps.register(far, selectors.EVENT_READ, near)
    frames = deque()
    while True:
        for source, _ in taps.select(frames[0][0] - time.monotonic() if frames else None):
            frames.append((time.monotonic() + one_way, source.data, os.read(source.fd, 65536)))
        while frames and frames[0][0] <= time.monotonic():
            _, target, frame = frames.popleft()
            os.write(target, frame)


def send(host):
    with socket.create_server((host, PORT)) as server, server.accept()[0] as peer:
        try:
            while True:
                peer.sendall(bytes(1 << 20))
        except ConnectionError:
            return


def receive(host):
    with socket.create_connection((host, PORT), timeout=10) as peer:
        rate(peer, 2)
        print(round(rate(peer, 6)))


def rate(peer, seconds):
    begun, count = time.monotonic(), 0
    while time.monotonic() - begun < seconds:
        count += len(peer.recv(1 << 20))
    return count / (time.monotonic() - begun)


{"delay": delay, "send": send, "receive": receive}[sys.argv[1]](sys.argv[2])
