// The options of replicas that describe the replicated service.

#include "core/options/application_options.hpp"

#include "words/consensus/data_context.hpp"

namespace conclave {
namespace {

const bool registered = declare_application_option({"consensus", "context", &ParamType<DataContextChoice>::name}) &&
                        declare_application_option({"consensus", "state", &ParamType<ByteCount>::name}) &&
                        declare_application_option({"consensus", "reply", &ParamType<ByteCount>::name});

}  // namespace
}  // namespace conclave
