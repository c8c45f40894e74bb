// random.sample() for the usual case of a few peers among many, with the same draws as Python's method.

#include <algorithm>
#include <array>
#include <bit>

#include "python/context.hpp"
#include "python/native.hpp"

namespace conclave::python {

namespace {

/// Within these limits, Python draws positions until enough of them are distinct.
constexpr std::int64_t kSampledMax = 5, kPopulationMin = 22;

/// None if Python must do it.
Object sample_few(Py population, Py wanted) {
  const Context* context = ContextScope::current();
  const bool plain = population->type == api.PyRange_Type || population->type == api.PyList_Type ||
                     population->type == api.PyTuple_Type;
  if (!context || !context->component || !plain || wanted->type != api.PyLong_Type) return none();
  const std::int64_t size = api.PySequence_Size(population), count = size < 0 ? 0 : api.PyLong_AsLongLong(wanted);
  if (size < kPopulationMin || count < 1 || count > kSampledMax) return api.PyErr_Clear(), none();
  Object sample = Object::own(api.PyList_New(0));
  std::array<std::int64_t, kSampledMax> positions{};
  const int unused_bits = std::countl_zero(static_cast<std::uint64_t>(size));
  for (auto end = positions.begin(); end != positions.begin() + count;) {
    const auto drawn = static_cast<std::int64_t>(context->random->next() >> unused_bits);
    if (drawn >= size || std::find(positions.begin(), end, drawn) != end) continue;
    *end++ = drawn;
    check_status(api.PyList_Append(sample.get(), Object::own(api.PySequence_GetItem(population, drawn)).get()));
  }
  return sample;
}

const bool registered = add_native<2>("sample_few", [](Arguments given) { return sample_few(given[0], given[1]); });

}  // namespace

}  // namespace conclave::python
