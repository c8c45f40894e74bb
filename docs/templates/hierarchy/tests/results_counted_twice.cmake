# Every result from a worker counts, even if it is not for the worker's current task.
set(source unison.cpp)
replace([[if (task == busy_.end() || task->second != result.task) return;
    busy_.erase(task);]]
        [[if (!jobs_.contains(result.task.job)) return;
    if (task != busy_.end()) busy_.erase(task);]])
set(scenario scenarios/unison.yaml)
set(checker completion)
