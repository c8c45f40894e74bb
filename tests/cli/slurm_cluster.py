"""A Slurm cluster of three nodes on this machine's loopback interface, made of Debian's packages.

Its daemons are children of the test and are ended with it; their files are in a folder of their own.
"""

import os
import pathlib
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile

from support import clean_environment, wait_until

PATH = f"{os.environ['PATH']}:/usr/sbin:/sbin"  # where Debian has daemons
NODES = ("n1", "n2", "n3")

CONFIGURATION = """\
ClusterName=test
SlurmctldHost={host}(127.0.0.1)
SlurmUser={user}
SlurmdUser={user}
AuthType=auth/munge
AuthInfo=socket={folder}/munge.sock
CredType=cred/munge
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
SlurmctldPort={ports[0]}
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.%n.pid
SlurmctldLogFile={folder}/slurmctld.log
SlurmdLogFile={folder}/slurmd.%n.log
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/%n
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
AccountingStorageType=accounting_storage/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=2,bf_interval=2,batch_sched_delay=0,sched_min_interval=0
ReturnToService=0
MaxArraySize=13
KillWait=2
SlurmdParameters=config_overrides
{nodes}
PartitionName=all Nodes=ALL Default=YES MaxTime=INFINITE State=UP
PartitionName=short Nodes=ALL MaxTime=60 State=UP
PartitionName=hidden Nodes=ALL Hidden=YES State=DOWN
"""


def free_ports(count):
    """Ports of the loopback interface that nobody has now."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def missing_programs():
    return [name for name in ("munged", "slurmctld", "slurmd", "sbatch") if not shutil.which(name, path=PATH)]


def slurm_major_version():
    said = subprocess.check_output([shutil.which("slurmd", path=PATH), "-V"], text=True)
    return int(said.split()[-1].split(".")[0])


class Cluster:
    def __init__(self):
        self._holder = tempfile.TemporaryDirectory(prefix="conclave-slurm-")
        self.folder = pathlib.Path(self._holder.name)
        self.environment = {"SLURM_CONF": str(self.folder / "slurm.conf"),
                            "PATH": PATH}
        self._daemons = {}
        try:
            self._start()
        except BaseException:
            self.stop()
            raise

    def _start(self):
        self.folder.chmod(0o755)  # munge refuses to be reached through a folder that is closed to others
        for name in ("state", *NODES):
            (self.folder / name).mkdir()
        (self.folder / "munge.key").write_bytes(os.urandom(128))
        (self.folder / "munge.key").chmod(0o600)
        host = socket.gethostname().split(".")[0]
        ports = free_ports(1 + len(NODES))
        nodes = [f"NodeName={name} NodeHostname={host} NodeAddr=127.0.0.1 Port={port} CPUs=2 RealMemory=2000"
                 for name, port in zip(NODES, ports[1:])]
        (self.folder / "slurm.conf").write_text(CONFIGURATION.format(
            host=host, user=pwd.getpwuid(os.getuid()).pw_name, folder=self.folder, ports=ports, nodes="\n".join(nodes)))
        if slurm_major_version() >= 24:  # it then refuses to start without control groups, which containers may lack
            (self.folder / "cgroup.conf").write_text("CgroupPlugin=disabled\n")
        self._daemon("munged", "--foreground", *(f"--{option}={self.folder}/munge.{ending}" for option, ending in (
            ("key-file", "key"), ("socket", "sock"), ("pid-file", "pid"), ("log-file", "log"), ("seed-file", "seed"))))
        wait_until((self.folder / "munge.sock").exists, "munged")
        self._daemon("slurmctld", "-D", "-f", self.environment["SLURM_CONF"])
        for name in NODES:
            self.start_node(name)
        wait_until(lambda: self.ask("sinfo", "-h", "-N", "--partition=all", "--format=%T").split() == ["idle"] * len(NODES),
                   "three nodes that are idle")

    def _daemon(self, program, *arguments, name=None):
        self._daemons[name or program] = subprocess.Popen(
            [program, *arguments], env=clean_environment(self.environment), stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def _end(self, name):
        process = self._daemons.pop(name)
        process.kill()
        process.wait()

    def start_node(self, name):
        self._daemon("slurmd", "-D", "-f", self.environment["SLURM_CONF"], "-N", name, name=name)

    def revive_node(self, name):
        """No node returns by itself: Slurm would take a late answer of a dead one for that."""
        self.ask("scontrol", "update", f"nodename={name}", "state=resume")
        self.start_node(name)
        wait_until(lambda: self.ask("sinfo", "-h", "-N", "--partition=all", f"--nodes={name}", "--format=%T").split() == ["idle"],
                   f"{name} to be back")

    def kill_node(self, name):
        """As if its machine had lost power: the daemon ends, and with it what it has started."""
        self._end(name)
        own = {f"SLURMD_NODENAME={name}", f"SLURM_CONF={self.environment['SLURM_CONF']}"}
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if not own <= set((process / "environ").read_text(errors="replace").split("\0")):
                    continue
                parent = int((process / "stat").read_text().rsplit(")", 1)[1].split()[1])
                if "slurmstepd" in pathlib.Path(f"/proc/{parent}/cmdline").read_text():
                    os.kill(parent, signal.SIGKILL)
                os.kill(int(process.name), signal.SIGKILL)
            except (FileNotFoundError, ProcessLookupError, PermissionError):
                continue  # it has ended, or it is not ours
        self.ask("scontrol", "update", f"nodename={name}", "state=down", "reason=dead")

    def ask(self, *command):
        """What a command of Slurm's says; nothing if it fails."""
        return subprocess.run(command, env=clean_environment(self.environment), capture_output=True, text=True).stdout

    def jobs(self):
        """Those that have not ended: number within its array, state."""
        return [tuple(line.split()) for line in
                self.ask("squeue", "--noheader", "--array", "--format=%i %T").splitlines()]

    def stop(self):
        self.ask("scancel", "--full", "--signal=KILL", f"--user={os.getuid()}")
        for name in reversed(list(self._daemons)):
            self._end(name)
        self._holder.cleanup()
