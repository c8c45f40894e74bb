# A new root neither places nor declines its predecessor when that returns.
set(source src/protocols/hierarchy/root/elector_members.cpp)
replace([[  if (audit_.is_dismissed(from, view.now)) return;]]
        [[  if (audit_.is_dismissed(from, view.now)) return;
  if (is_root() && leadership_.is_elector(from) && reorganiser_.was_placed(from)) return;]])
set(scenario tests/mutants/hierarchy/hierarchy_former_root.yaml)
set(checker tree)
