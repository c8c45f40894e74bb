# The root answers a repeated offer of a finished job, but orders all its tasks as well. The orders leave only in bundles.
set(source src/protocols/hierarchy/root/elector_jobs.cpp)
replace([[  if (view.peers.contains(from) ||]]
        [[  for (std::uint32_t task = 0; is_root() && office_.closed(job->job) && task < job->tasks.size(); task++) {
    HierarchyDelegate order;
    order.name = {job->job, task};
    order.task = job->tasks[task];
    tasks_.root_team().tasks().enqueue(share(std::move(order)));
  }
  if (view.peers.contains(from) ||]])
set(scenario tests/mutants/hierarchy/hierarchy_late_offer_to_tree.yaml)
set(checker job_finality)
