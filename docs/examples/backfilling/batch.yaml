# Replays a job log with conservative backfilling. Put your log beside this file, as cluster.swf.
# The cluster is one worker below the root, so that all cores of a job start together.
python: [backfilling.py]
platform: { star: { cores: 32 } }
agents:
  - group: member
    count: 2
    stack: [hierarchy_member]
    hierarchy_member:
      { scheduler: conservative, window: 1, speculate: false, heartbeat: 30s }
  - { group: owner, stack: [job_owner], job_owner: { retry: 1h }, workload: { replay: cluster.swf } }
