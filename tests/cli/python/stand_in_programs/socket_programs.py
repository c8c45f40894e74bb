"""Sockets, select() and pipes."""

import fcntl
import os
import select
import socket
import struct
import threading
import time
from socket import IPPROTO_TCP, SOCK_DGRAM, SOL_SOCKET

from harness import BRIEF, HOST, PATIENCE, address, bound, connected, differs, program, tried, wait_for, without_linger


def reset_client(answer=b""):
    client, accepted = connected()
    client.sendall(b"request")
    wait_for(accepted)
    accepted.sendall(answer)
    accepted.close()
    wait_for(client, select.POLLHUP)
    return client


@program
def close_in_order():
    client, accepted = connected()
    accepted.sendall(b"last")
    accepted.close()
    yield client.recv(9), client.recv(9), client.recv(9)


@program
def close_with_unread_data():
    client = reset_client()
    yield tried(client.recv, 9), tried(client.recv, 9), tried(client.send, b"x")


@program
def answer_before_a_reset():
    client = reset_client(b"answer")
    yield tried(client.recv, 9), tried(client.recv, 9)


@program
def calls_after_a_reset():
    client = reset_client()
    yield tried(client.shutdown, socket.SHUT_RDWR), tried(lambda: len(client.getpeername()))
    yield tried(client.send, b"x"), tried(client.send, b"x")


@program
def close_without_linger():
    client, accepted = connected()
    without_linger(accepted)
    accepted.close()
    yield tried(client.recv, 9)


@program
def write_to_a_closed_peer():
    client, accepted = connected()
    accepted.close()
    yield client.recv(9), client.send(b"x")
    wait_for(client, select.POLLHUP)
    yield tried(client.recv, 9), tried(client.send, b"x")


@program
def write_while_the_peer_closes():
    client, accepted = connected()
    accepted.close()
    client.send(b"x")
    wait_for(client, select.POLLHUP)
    yield tried(client.send, b"x")


@program
def half_close():
    client, accepted = connected()
    client.shutdown(socket.SHUT_WR)
    yield accepted.recv(9), accepted.send(b"late"), client.recv(9), tried(client.send, b"x")


@program
def close_a_server_with_a_waiting_client():
    with socket.create_server((HOST, 0)) as server:
        client = socket.create_connection(address(server))
        wait_for(server)
    yield tried(client.recv, 9)


@program
def shut_down_a_server():
    own = bound()
    own.listen()
    own.shutdown(socket.SHUT_RDWR)
    yield tried(own.accept), own.getsockopt(SOL_SOCKET, socket.SO_ACCEPTCONN)


@program
def copies_keep_a_connection_open():
    client, accepted = connected()
    copy = accepted.dup()
    file = copy.makefile("wb")
    accepted.close()
    copy.close()
    file.write(b"late")
    file.close()
    yield client.recv(9), client.recv(9)


@program
def unconnected_socket():
    end = socket.socket()
    yield tried(end.send, b"x"), tried(end.recv, 1), tried(end.shutdown, socket.SHUT_RD), tried(end.accept), end.getsockname()


@program
def closed_socket():
    end, _ = connected()
    end.close()
    yield end.fileno(), tried(end.recv, 1), tried(end.getsockname), tried(end.getpeername), tried(end.settimeout, 1)
    yield tried(end.setsockopt, SOL_SOCKET, socket.SO_REUSEADDR, 1), tried(end.getsockopt, SOL_SOCKET, socket.SO_TYPE)


@program
def refused_connection():
    silent, end = bound(), socket.socket()
    yield tried(socket.create_connection, address(silent))
    end.setblocking(False)
    yield end.connect_ex(address(silent))
    wait_for(end, select.POLLOUT)
    yield [end.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)]


@program
def repeat_a_connect_without_blocking():
    server, end = socket.create_server((HOST, 0)), socket.socket()
    end.setblocking(False)
    yield end.connect_ex(address(server))
    wait_for(end, select.POLLOUT)
    yield end.connect_ex(address(server)), end.connect_ex(address(server))


@program
def mix_listening_and_connecting():
    server, (client, _) = socket.create_server((HOST, 0)), connected()
    yield tried(client.listen), tried(server.connect, address(server))


@program
def bind_a_port_twice():
    first, server, endpoint = bound(), socket.create_server((HOST, 0)), bound(SOCK_DGRAM)
    yield tried(socket.socket().bind, address(first)), tried(socket.create_server, address(server))
    yield tried(socket.socket(type=SOCK_DGRAM).bind, address(endpoint)), tried(first.bind, (HOST, 0))


@program
def malformed_addresses():
    server = socket.create_server((HOST, 0))
    for wrong in ((HOST, str(address(server)[1])), list(address(server)), (HOST, 70000), (HOST,)):
        yield tried(socket.socket().connect, wrong), tried(socket.socket().bind, wrong)


@program
def receive_without_data():
    client, _ = connected()
    yield tried(client.recv, 1, socket.MSG_DONTWAIT)
    client.settimeout(BRIEF)
    yield tried(client.recv, 1), tried(client.settimeout, -1)


@program
def receive_odd_sizes():
    client, _ = connected()
    client.settimeout(BRIEF)
    yield tried(client.recv, 0), tried(client.recv, -1), tried(client.recv_into, bytearray(1), 2)


@program
def peek_and_wait_for_all():
    client, accepted = connected()
    accepted.send(b"ab")
    yield client.recv(9, socket.MSG_PEEK)
    threading.Timer(BRIEF, accepted.send, [b"cd"]).start()
    yield client.recv(4, socket.MSG_WAITALL)


@program
def wait_for_all_with_a_timeout():
    client, accepted = connected()
    accepted.send(b"ab")
    client.settimeout(PATIENCE)
    yield tried(client.recv, 4, socket.MSG_WAITALL)


@program
def scatter_and_gather():
    client, accepted = connected()
    yield accepted.sendmsg([b"a", b"b"]), tried(client.recvmsg, 9)


@program
def write_to_a_peer_that_does_not_read():
    client, _ = connected()
    client.settimeout(BRIEF)
    yield tried(client.sendall, bytes(1 << 27))


@program
def timeout_covers_the_whole_write():
    def read_slowly():
        while not done.wait(BRIEF):
            accepted.recv(1 << 20)
    (client, accepted), done = connected(), threading.Event()
    threading.Thread(target=read_slowly, daemon=True).start()
    client.settimeout(6 * BRIEF)
    yield tried(client.sendall, bytes(1 << 27))
    done.set()


@program
def flag_against_blocking():
    client, _ = connected()
    fcntl.fcntl(client, fcntl.F_SETFL, fcntl.fcntl(client, fcntl.F_GETFL) | os.O_NONBLOCK)
    yield tried(client.recv, 1)


@program
def timeout_of_the_kernel():
    client, _ = connected()
    client.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 20000))
    yield tried(client.recv, 1)


@program
def options_are_inherited_and_shared():
    server = socket.create_server((HOST, 0))
    server.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, True)
    server.setsockopt(IPPROTO_TCP, socket.TCP_KEEPIDLE, 77)
    with socket.create_connection(address(server)):
        copy = server.accept()[0].dup()
        yield copy.getsockopt(SOL_SOCKET, socket.SO_KEEPALIVE), copy.getsockopt(IPPROTO_TCP, socket.TCP_KEEPIDLE)


@program
def values_of_options():
    end = socket.create_server((HOST, 0))
    yield end.getsockopt(SOL_SOCKET, socket.SO_ACCEPTCONN), end.getsockopt(SOL_SOCKET, socket.SO_LINGER, 8)
    yield end.getsockopt(SOL_SOCKET, socket.SO_SNDBUF) > 0, end.getsockopt(SOL_SOCKET, socket.SO_TYPE)
    yield [tried(end.setsockopt, IPPROTO_TCP, socket.TCP_KEEPIDLE, wrong) for wrong in (0, 60000, 1.5)]
    yield tried(end.setsockopt, SOL_SOCKET, socket.SO_LINGER, 0)


@program
def poll_reports_ends_and_errors():
    client, accepted = connected()
    accepted.close()
    yield wait_for(client, select.POLLRDHUP), wait_for(reset_client()), wait_for(socket.socket(), select.POLLOUT)


@program
def mistakes_with_select():
    client, _ = connected()
    yield tried(select.select, [client], [], [], -1), tried(select.poll().modify, client, select.POLLIN)
    number = client.fileno()
    client.close()
    yield tried(select.select, [client], [], [], 0), tried(select.select, [number], [], [], 0)


@program
def read_a_socket_by_its_number():
    client, accepted = connected()
    threading.Timer(BRIEF, accepted.send, [b"x"]).start()
    yield tried(os.read, client.fileno(), 9)


@program
def pair_of_sockets():
    first, second = socket.socketpair()
    yield first.send(b"ab"), second.recv(1), first.getsockname()
    second.close()
    yield tried(first.recv, 1), tried(first.send, b"x")


@program
def pipe_until_its_end():
    reader, writer = os.pipe()
    threading.Timer(BRIEF, lambda: (os.write(writer, b"x"), os.close(writer))).start()
    yield os.read(reader, 9), os.read(reader, 9), wait_for(reader)
    os.close(reader)


@program
def datagrams_keep_their_bounds():
    first, second = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    for data in (b"truncated", b""):
        yield first.sendto(data, address(second)), second.recv(5)
    yield tried(first.sendto, bytes(65508), address(second)), tried(first.send, b"x")


@program
def connected_datagram_socket():
    first, second, third = (bound(SOCK_DGRAM) for _ in range(3))
    first.connect(address(second))
    yield first.send(b"a"), second.recv(9), first.sendto(b"b", address(third)), third.recv(9)


@differs("ConnectionRefusedError")
def datagram_that_no_socket_takes():
    first, second = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    second.connect(address(second))
    first.connect(address(second))
    first.settimeout(PATIENCE)
    yield first.send(b"x"), tried(first.recv, 1)


@differs("MSG_OOB")
def urgent_data():
    client, accepted = connected()
    yield tried(client.send, b"ab", socket.MSG_OOB)
    client.close()
    yield accepted.recv(9)


@differs("SO_RCVLOWAT")
def option_without_effect():
    client, accepted = connected()
    client.setsockopt(SOL_SOCKET, socket.SO_RCVLOWAT, 5)
    accepted.send(b"x")
    yield len(select.select([client], [], [], BRIEF)[0])


@differs("share a port")
def two_servers_on_one_port():
    first = socket.create_server((HOST, 0), reuse_port=True)
    yield tried(lambda: socket.create_server(address(first), reuse_port=True).close())


@differs("backlog")
def full_backlog():
    server = socket.create_server((HOST, 0), backlog=0)
    with socket.create_connection(address(server)):
        wait_for(server)
        yield tried(lambda: socket.create_connection(address(server), BRIEF).close())


@differs("another thread")
def close_while_a_thread_receives():
    client, _ = connected()
    thread = threading.Thread(target=tried, args=(client.recv, 1), daemon=True)
    thread.start()
    time.sleep(BRIEF)
    client.close()
    thread.join(BRIEF)
    yield thread.is_alive()
