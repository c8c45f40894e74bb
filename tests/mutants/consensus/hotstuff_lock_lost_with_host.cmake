# Locks and certificates are in memory only: a replica that comes back knows in which views it has voted, and no more.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[[&](const Restarted&) {  // what was promised is kept: own_votes_, lock_, high_]]
        [[[&](const Restarted&) {
        lock_ = {};
        high_ = share(HotStuffCertificate{});]])
set(scenario scenarios/schedules/hotstuff_restarts.yaml)
set(checker agreement)
