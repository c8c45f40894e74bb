#include "python/guards/call_counts.hpp"

#include <cstdint>
#include <vector>

#include "python/cpython/native.hpp"
#include "python/library.hpp"

namespace conclave::python {

namespace {

struct InputCount {
  const Component* component;
  std::string_view input;
  std::uint64_t count;
};
/// The counts of the current execution. Texts are compared by address, so one text can have several entries.
std::vector<InputCount> input_counts;

/// Lists each count as the component's kind and name, the input and the number.
std::vector<std::vector<Object>> listed_input_counts() {
  std::vector<std::vector<Object>> all;
  all.reserve(input_counts.size());
  for (const auto& [component, input, count] : input_counts)
    all.push_back({to_python(component->kind), to_python(component->name), to_python(input), to_python(count)});
  return all;
}

const bool registered = add_native<0>("input_counts", [](Arguments) { return listed_input_counts(); }) &&
                        add_native<0>("forget_inputs", [](Arguments) { input_counts.clear(); });

}  // namespace

void count_input(const Component& component, std::string_view input) {
  for (InputCount& each : input_counts) {
    if (each.component != &component || each.input.data() != input.data()) continue;
    each.count++;
    return;
  }
  input_counts.push_back({&component, input, 1});
}

void count_hook(const Component& component, const Input& input) {
  if (std::holds_alternative<Start>(input)) count_input(component, "on_start()");
  if (std::holds_alternative<Restarted>(input)) count_input(component, "on_restart()");
  if (std::holds_alternative<Request>(input)) count_input(component, "on_request()");
}

}  // namespace conclave::python
