"""For each checker: a small system that gives it evidence, and a change that removes the events on which it depends."""

import collections

OWNER = ("{group: owner, count: 1, stack: [job_owner], job_owner: {job: {tasks: 4, work: 200Mf}%s}, "
         "workload: {requests: 2, every: 2s}}")
MEMBERS = "{group: member, count: 5, stack: [hierarchy_member]}"
CLIENT = "{group: client, count: 1, stack: [consensus_client], workload: {requests: 3, every: 400ms}}"
SELLER = ("{group: seller, count: 1, stack: [%s], workload: {requests: 2, every: 1s}, "
          "auctioneer: {bidders: bidder, tasks: [{reserve: 60}], mechanism: %s}%s}")
BIDDERS = "{group: bidder, count: 3, stack: [%s], bidder: {cost_least: 10, cost_most: 50}%s}"
COMMITTED = ", committed: {messages: [award], consensus_client: {replicas: board}}"
PROVIDER = ("{group: provider, count: 1, stack: [model_provider], model_provider: {limits: {concurrency: 9}, "
            "models: [{name: small, first_token: 10ms, per_token: 1ms, prices: {input: 1, output: 1}}]}}")
CALLS = "calls: {input_tokens: 10, output_tokens: 5}"

# The groups of each system, in YAML.
SYSTEMS = {
    "pbft": ["{group: replica, count: 4, stack: [pbft]}", CLIENT],
    "judging": ["{group: replica, count: 4, stack: [pbft], pbft: {context: {payload_max: {bytes: 1kB}}}}", CLIENT],
    "mempool": ["{group: replica, count: 4, stack: [pbft]}",
                "{group: client, count: 4, stack: [consensus_client], consensus_client: {mempool: true}, workload: {requests: 1}}"],
    "simplex": ["{group: replica, count: 4, stack: [simplex]}", CLIENT],
    "raft": ["{group: replica, count: 3, stack: [raft], disk: {sync: 1ms}}", CLIENT],
    "changing": ["{group: replica, count: 4, stack: [raft], members: 'replica[0..2]', changes: [{at: 1s, add: 'replica[3]'}]}",
                 CLIENT],
    "bracha": ["{group: member, count: 4, stack: [bracha], workload: {requests: 1}}"],
    "market": [SELLER % ("auctioneer", "second_price", ""), BIDDERS % ("bidder", "")],
    "assignment": [SELLER % ("auctioneer", "bertsekas", ""), BIDDERS % ("bidder", "")],
    "committed": [SELLER % ("committed, auctioneer", "first_price", COMMITTED), BIDDERS % ("committed, bidder", COMMITTED),
                  "{group: board, count: 4, stack: [pbft]}"],
    "cbba": ["{group: robot, count: 3, stack: [cbba], cbba: {tasks: 3}}"],
    "team": [MEMBERS, OWNER % ""],
    "hurried": [MEMBERS, OWNER % ", deadline: 100ms"],
    "stream": ["{group: source, count: 1, stack: [exactly_once, traffic], exactly_once: {confirm: true}, "
               "traffic: {to: sink, pattern: all, requires: 100%}, workload: {requests: 2}}",
               "{group: sink, count: 2, stack: [exactly_once, traffic]}"],
    "coded": ["{group: peer, count: 7, stack: [coded, gossip_peer], gossip_peer: {messages: 1, publishers: 1, payload: 10kB}}"],
    "swim": ["{group: member, count: 4, stack: [swim]}"],
    "calls": [PROVIDER, "{group: user, count: 1, stack: [model_client], workload: {requests: 2}, "
                        f"model_client: {{caller: {{budget: 1}}, {CALLS}}}}}"],
    "polls": [PROVIDER, "{group: user, count: 1, stack: [vote_requester], workload: {requests: 2}, "
                        f"vote_requester: {{samples: 3, {CALLS}}}}}"],
}


def crash(agents, at="0s"):
    return f"faults=[{{behaviour: crash, agents: '{agents}', at: {at}}}]"


def lose(*kinds):
    return f"faults=[{{link: loss, probability: 100%, kinds: [{', '.join(kinds)}]}}]"


# `change` is a setting that takes the tick from `checkers`. Those of `unaffected` keep theirs, which shows that the rest of the
# system still works. Both runs begin with `settings`.
Removal = collections.namedtuple("Removal", "system change checkers unaffected settings", defaults=("", ()))
SILENCE = "faults=[{link: loss, probability: 100%}]"
REMOVALS = {
    "a second decision": Removal("raft", "agents.replica.count=1", "agreement", "progress integrity"),
    "executions": Removal("pbft", lose("commit"), "validity integrity total_order forensics catch_up", "certificates"),
    "judged requests": Removal("judging", lose("commit"), "external_validity justified_refusal", "certificates"),
    "submitted bundles": Removal("mempool", lose("mempool_receipt"), "availability"),
    "replies": Removal("pbft", lose("reply"), "belief progress deadlock", "agreement"),
    "acknowledged writes": Removal("raft", crash("replica[1..2]"), "durability"),
    "votes": Removal("pbft", crash("client"), "certificates"),
    "honest accusers": Removal("pbft", "faults=[{behaviour: replay, agents: replica}, {behaviour: replay, agents: client}]",
                               "accountability"),
    "ended views": Removal("simplex", crash("replica[2..3]"), "nullification"),
    "acting members": Removal("changing", crash("replica[0..2]"), "configuration"),
    "deliveries of a broadcast": Removal("bracha", lose("bracha_ready"), "reliable_broadcast"),
    "committed messages": Removal("committed", crash("board[2..3]"), "commitment", "auction_bids"),
    "bids": Removal("market", lose("bid"), "auction_bids auction_trust auction_dominance auction_permutation"),
    "a losing bid": Removal("market", "agents.bidder.count=1", "auction_deletion", "auction_awards auction_progress"),
    "awards that arrive": Removal("market", lose("award"), "auction_holders auction_progress", "auction_bids"),
    "the close of the bidding": Removal("market", crash("seller", "500us"), "auction_awards auction_payments"),
    "an assignment": Removal("assignment", "agents.seller.auctioneer.mechanism=first_price", "auction_epsilon auction_optimum",
                             "auction_progress"),
    "agreed bundles": Removal("cbba", crash("robot", "1ms"), "cbba_bundles"),
    "a root": Removal("team", crash("member[0..2]"), "assignment_certificate capacity role_holder"),
    "live superiors": Removal("team", crash("member[0..2]", "4s"), "tree", "completion"),
    "ended jobs": Removal("team", "agents.owner.job_owner.job.work=100Gf", "completion prediction job_finality", "tree"),
    "layers": Removal("team", "agents.owner.job_owner.job.layers=1", "task_precedence", "completion",
                      ("agents.owner.job_owner.job.layers=2",)),
    "stopped jobs": Removal("hurried", "agents.owner.job_owner.deadline=4s", "job_stop", "tree"),
    "a second message": Removal("stream", "agents.source.workload.requests=1",
                                "fifo_order key_order causal_order common_order", "conservation"),
    "dependencies": Removal("stream", "agents.source.traffic.requires=0%", "dependency_order", "fifo_order"),
    "confirmations": Removal("stream", "agents.source.exactly_once.confirm=false", "sender_belief", "conservation"),
    "deliveries": Removal("stream", SILENCE, "delivery_integrity no_duplication conservation delivery_recovery", "bounded_buffers"),
    "receivers": Removal("coded", crash("peer[1..6]"), "coverage"),
    "fragments": Removal("coded", SILENCE, "coded_consistency"),
    "a failure": Removal("swim", "faults=[]", "failure_detection", "membership_accuracy", (crash("member[0]"), "stop_at=60s")),
    "observers": Removal("swim", crash("member[1..3]"), "membership_accuracy"),
    "limits": Removal("calls", "agents.provider.model_provider.limits={}", "model_limits", "model_budgets"),
    "budgets": Removal("calls", "agents.user.model_client.caller={}", "model_budgets", "model_limits"),
    "ended calls": Removal("calls", crash("provider", "5ms"), "model_progress model_accounting", "model_limits"),
    "ended polls": Removal("polls", crash("provider", "5ms"), "result_support result_accuracy", "model_limits"),
}
