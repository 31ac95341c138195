-- Makes wrk send the request in its environment. Each # in the path and the body becomes a random one of IDS numbers,
-- of eight digits, so that it is also valid in base64.
math.randomseed(tonumber(os.getenv("SEED")))
local path, body, ids = os.getenv("TARGET"), os.getenv("BODY"), tonumber(os.getenv("IDS"))
local headers = {["Content-Type"] = "application/json"}

local function id() return string.format("%08d", math.random(0, ids - 1)) end

function request()
  local target = path:gsub("#", id)
  if body == "" then return wrk.format("GET", target) end
  return wrk.format("POST", target, headers, (body:gsub("#", id)))
end
