#include "tools/report/sweeps/figure_script.hpp"

#include <duktape.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>

#include "core/text/json.hpp"
#include "core/user_error.hpp"

namespace conclave {

SweepDrawing draw_figure(const nlohmann::ordered_json& sweep, const nlohmann::ordered_json& figure) {
  static constexpr std::string_view kScript =
#include "tools/report/web/generated/figure_script.inc"
      ;

  const std::unique_ptr<duk_context, void (*)(duk_context*)> heap(duk_create_heap_default(), &duk_destroy_heap);
  duk_context* context = heap.get();
  if (!context) throw std::bad_alloc();
  const auto require_success = [context](duk_int_t status) {
    if (status != 0)
      throw std::logic_error(std::string("cannot draw the figure: ") + duk_safe_to_stacktrace(context, -1));
  };

  require_success(duk_peval_lstring(context, kScript.data(), kScript.size()));
  duk_get_global_string(context, "drawFigure");
  for (const auto* argument : {&sweep, &figure}) duk_push_string(context, json_line(*argument).c_str());
  require_success(duk_pcall(context, 2));

  const auto result = parse_json<nlohmann::ordered_json>(duk_safe_to_string(context, -1));
  if (result.contains("problem")) throw UserError(result.value("problem", ""));
  return {result.at("svg"), result.at("omissions")};
}

}  // namespace conclave
