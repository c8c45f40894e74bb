#include "core/companion.hpp"

#include <vector>

#include "core/hosting/work_control.hpp"

namespace conclave {

void Companion::ask(const View& view, const Input& input, Outbox& out) {
  Outbox wanted;
  View without_disk = view;  // the disk belongs to the protocol inside
  without_disk.disk = nullptr;
  companion_->step(without_disk, input, wanted);
  out.spend(wanted.spent());
  std::vector<RecordPtr> said;
  for (Effect effect : wanted.effects()) {
    std::visit(
        [&](auto& each) {
          if constexpr (requires { each.key.layer; }) each.key.layer = depth();
        },
        effect);
    if (const auto* control = emitted_as<WorkControl>(effect)) {
      WorkControl own = *control;
      own.key.layer = depth();
      out.emit(std::move(own));
      continue;
    }
    if (const auto* emit = std::get_if<Emit>(&effect)) said.push_back(emit->event);
    out.put(std::move(effect));
  }
  for (const RecordPtr& event : said) on_said(view, *event, out);
}

void Companion::on_input(const View& view, const Input& input, Outbox& out) {
  forward(view, input, out);
  const bool for_both = std::holds_alternative<Message>(input) || std::holds_alternative<Start>(input) ||
                        std::holds_alternative<Restarted>(input);
  if (for_both) ask(view, input, out);
}

void Companion::on_timer(const View& view, TimerKey key, Outbox& out) {
  key.layer = 0;
  ask(view, TimerFired{key}, out);
}

void Companion::on_work(const View& view, const WorkFinished& work, Outbox& out) {
  WorkFinished own = work;
  own.key.layer = 0;
  ask(view, own, out);
}

}  // namespace conclave
