# A manager that misses a report keeps it to itself.
set(source src/protocols/hierarchy/member/failure_handling.cpp)
replace([[  if (place_.manager() != kNobody) return out.send(place_.manager(), share(std::move(loss)));
  if (rooted()) elector_->remove_member(view, gone, view.self, reason, out);]]
        [[  static_cast<void>(loss), static_cast<void>(view), static_cast<void>(reason), static_cast<void>(out);]])
set(scenario scenarios/hierarchy/manager_crash.yaml)
set(checker tree)
