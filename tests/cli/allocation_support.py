"""Small scenarios of hierarchies, auctions and the pipeline, and a test that runs them."""

import json

from support import OK, CliTest


def scenario(agents, checks, cores=1, **sections):
    hosts = sum(group["count"] for group in agents)
    return {"seed": 1, "platform": {"star": {"hosts": hosts, "cores": cores}}, "agents": agents, "stop_at": "1h",
            "checks": checks, **sections}


def group(name, count, protocol, options=None, **more):
    return {"group": name, "count": count, "stack": [protocol], protocol: options or {}, **more}


def hierarchy(members, job, options=None, owner=None, workload=None, checks=("completion",), **sections):
    return scenario([group("member", members, "hierarchy_member", options),
                     group("owner", 1, "job_owner", {"job": job, **(owner or {})}, workload=workload or {"requests": 1})],
                    list(checks), **sections)


def pipeline(job, contractors=3, auctioneer=None, **settings):
    document = hierarchy(5, job, **settings)
    sale = {"bidders": "contractor", "mechanism": "confirmed_contract_net", "close_early": True, **(auctioneer or {})}
    document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": sale})
    document["agents"].append(group("contractor", contractors, "bidder", {"cost_least": 10, "cost_most": 10}))
    document["platform"]["star"]["hosts"] += contractors
    return document


def auction(options, bidders, workload=None, **sections):
    return scenario([group("auctioneer", 1, "auctioneer", options, workload=workload or {"requests": 1}),
                     group("bidder", len(bidders), "bidder", {"members": bidders})], ["auction_holders"], **sections)


def short_hierarchy(members, options, job, workload, **sections):
    return {"agents": [group("member", members, "hierarchy_member", options),
                       group("owner", 1, "job_owner", {"job": job}, workload=workload)], **sections}


def short_market(bidders, options, workload, sellers=1, bidder=None, **sections):
    return {"agents": [group("auctioneer", sellers, "auctioneer", options, workload=workload),
                       group("bidder", bidders, "bidder", bidder)], **sections}


def notes(report, kind):
    return [each for each in report["advisories"] if each["kind"] == kind]


def computing_s(report):
    return sum(host["computing_ns"] for host in report["metrics"]["hosts"]) / 1e9


def latency_s(report):
    return report["performance"]["latency_ns"]["max"] / 1e9


class AllocationTest(CliTest):
    def run_document(self, document, *arguments, code=OK):
        return self.run_json(self.write("a.yaml", json.dumps(document)), "--no-trace", "--tables", "--cause-runs=0", *arguments,
                             code=code)
