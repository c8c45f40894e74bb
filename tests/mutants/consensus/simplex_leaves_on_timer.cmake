# A replica takes its own timer for a nullification. It has promised nothing, so it can still finalize the slow view.
set(source src/protocols/consensus/simplex/simplex.cpp)
replace([[absent_.on_timeout(leader(view_));
  nullify(view, out);]]
        [[absent_.on_timeout(leader(view_));
  static_cast<void>(view);
  round.nullify.certificate = share(SimplexNullification{.block = {.view = view_}});
  enter(view_ + 1, out);]])
set(scenario tests/mutants/consensus/simplex_slow_view.yaml)
set(checker agreement)
set(explored scenarios/consensus/simplex_4.yaml agreement)
